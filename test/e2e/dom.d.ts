// The specs evaluate code in a page and need the DOM types. The main build excludes this folder, so that
// main-process code cannot come to depend on the DOM.
/// <reference lib="dom" />
/// <reference lib="dom.iterable" />
/// <reference lib="dom.asynciterable" />
