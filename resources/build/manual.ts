/**
 * Renders the manual as one HTML page next to the renderer, so that every installation has it without a network or a
 * repository. It omits the pictures, which would add 2 MB to the npm package.
 */
import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import GithubSlugger from 'github-slugger';
import { Marked } from 'marked';
import type { Plugin } from 'vite';
import { MANUAL_PATH } from '../../src-main/contract/app/shared.ts';

const ROOT = join(import.meta.dirname, '..', '..');
const INDEX = 'docs/README.md';
const EXTERNAL = /^[a-z]+:/;

const read = (path: string): string => readFileSync(join(ROOT, path), 'utf8');

/** Returns the file that a page links to, relative to the root, and the heading if the link has one. */
function resolveLink(page: string, href: string): { file: string; heading: string | undefined } {
  const [path = '', heading] = href.split('#');
  return { file: path === '' ? page : posix.join(posix.dirname(page), path), heading };
}

function anchorOf(page: string, heading?: string): string {
  return heading === undefined ? page : `${page}:${heading}`;
}

/** Returns the index, and the pages in the order in which it links to them. */
function listPages(): string[] {
  const pages = new Set([INDEX]);
  const marked = new Marked();
  marked.walkTokens(marked.lexer(read(INDEX)), (token) => {
    if (token.type !== 'link' || EXTERNAL.test(token.href)) return;
    pages.add(resolveLink(INDEX, token.href).file);
  });
  return [...pages];
}

function renderPage(page: string, pages: readonly string[]): string {
  const slugger = new GithubSlugger();
  const marked = new Marked({
    renderer: {
      image: () => '',
      heading({ tokens, text, depth }) {
        const id = anchorOf(page, slugger.slug(text));
        return `<h${depth} id="${id}">${this.parser.parseInline(tokens)}</h${depth}>\n`;
      },
      link({ href, tokens }) {
        // False selects the default rendering.
        if (EXTERNAL.test(href)) return false;
        const { file, heading } = resolveLink(page, href);
        const text = this.parser.parseInline(tokens);
        if (pages.includes(file)) return `<a href="#${anchorOf(file, heading)}">${text}</a>`;
        return text.includes(file) ? text : `${text} (<code>${file}</code> in the source code)`;
      },
    },
  });
  return `<article id="${anchorOf(page)}">\n${marked.parse(read(page), { async: false })}</article>`;
}

export function renderManual(): string {
  const pages = listPages();
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>The Raftdeck manual</title>
<link rel="stylesheet" href="manual.css">
<nav><a href="#${anchorOf(INDEX)}">Contents</a></nav>
<main>
${pages.map((page) => renderPage(page, pages)).join('\n')}
</main>
</html>
`;
}

/** The styles are a file of their own, because the security policy forbids inline styles. */
export const manual: Plugin = {
  name: 'manual',
  generateBundle() {
    const styles = posix.join(posix.dirname(MANUAL_PATH), 'manual.css');
    this.emitFile({ type: 'asset', fileName: MANUAL_PATH, source: renderManual() });
    this.emitFile({ type: 'asset', fileName: styles, source: read('resources/build/manual.css') });
  },
};
