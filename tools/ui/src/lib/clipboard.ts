/** Copies the text of an element. Where the browser refuses, it stays selected for Ctrl-C. */
export async function copyText(element: HTMLElement): Promise<boolean> {
  try {
    await navigator.clipboard.writeText(element.textContent);
    return true;
  } catch {
    // There is no navigator.clipboard outside a secure context.
    getSelection()?.selectAllChildren(element);
    return document.execCommand('copy');
  }
}
