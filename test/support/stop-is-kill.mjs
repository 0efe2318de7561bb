// Preload this file through NODE_OPTIONS to turn every stop of a node into a kill. A process without a
// handler for SIGTERM exits immediately.
if (/node[\\/]main\.js$/.test(process.argv[1] ?? '')) {
  const on = process.on.bind(process);
  process.on = (event, listener) => (event === 'SIGTERM' ? process : on(event, listener));
}
