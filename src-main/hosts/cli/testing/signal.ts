/** Returns a function that signals the commands that start after this call, and not the test runner. */
export function signalForLaterCommands(): () => void {
  const others = process.listeners('SIGTERM');
  return () => {
    for (const listener of process.listeners('SIGTERM')) {
      if (!others.includes(listener)) listener('SIGTERM');
    }
  };
}
