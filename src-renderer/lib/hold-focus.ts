/** An attachment that focuses an inline prompt and restores the focus when the prompt is removed. */
export function holdFocus(question: HTMLElement): () => void {
  const before = document.activeElement;
  question.querySelector('button')?.focus();
  return () => {
    if (before instanceof HTMLElement && before.isConnected) before.focus();
  };
}
