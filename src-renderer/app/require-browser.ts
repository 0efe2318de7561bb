/** Stops the start in a browser that is too old, where the window would have no views and no reason for that. */

const VERSIONS = 'Chrome 145, Edge 145, Firefox 152, Safari 26.2';
const MESSAGE = navigator.language.startsWith('zh')
  ? `此浏览器版本过旧，无法运行 Raftdeck。请至少使用以下版本之一：${VERSIONS}。`
  : `This browser is too old for Raftdeck. Use at least one of these versions: ${VERSIONS}.`;

// Of the features that the window cannot work without, browsers have added this one last.
if (!('getOrInsertComputed' in Map.prototype)) {
  const alert = document.createElement('p');
  alert.role = 'alert';
  alert.textContent = MESSAGE;
  alert.style.margin = '2rem';
  document.body.replaceChildren(alert);
  throw new Error(MESSAGE);
}
