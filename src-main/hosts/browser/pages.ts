/** Static pages outside the app. They have no script or style, so the strict security policy applies to them too. */

export const UNAUTHORIZED_PAGE = page(
  'Raftdeck: no access',
  `<h1>This page needs its token</h1>
<p>Open the full address that <code>raftdeck serve</code> printed in the terminal: it ends in
<code>?token=…</code>. The token changes with every start.</p>`,
);

export const NOT_BUILT_PAGE = page(
  'Raftdeck: not built',
  '<h1>The app is not built</h1>\n<p>Run <code>npm run build</code> and load this page again.</p>',
);

/**
 * Replaces a redirect. After a click on another site, a redirect would still count as a cross-site request, and the
 * browser would withhold the SameSite=Strict cookie.
 */
export function enterPage(path: string): string {
  const refresh = `<meta http-equiv="refresh" content="0; url=${path}">`;
  return page('Raftdeck', `<p><a href="${path}">Raftdeck</a></p>`, refresh);
}

function page(title: string, body: string, head = ''): string {
  return `<!doctype html>
<html lang="en">
<head><meta charset="utf-8"><title>${title}</title>${head}</head>
<body>
${body}
</body>
</html>
`;
}
