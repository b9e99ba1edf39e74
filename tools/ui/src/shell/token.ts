// The server does not say that a token was wrong: it sends the browser back without a cookie.
const OFFERED = 'fireweed-token-offered';

/** Takes a token, or an address that holds one. The view of the present address is kept. */
export function offerToken(typed: string): void {
  const token = /[?&]token=([^&#\s]+)/.exec(typed)?.[1] ?? encodeURIComponent(typed.trim());
  sessionStorage.setItem(OFFERED, 'yes');
  location.replace(`./?token=${token}${location.hash}`);
}

export function wasTokenOffered(): boolean {
  return sessionStorage.getItem(OFFERED) !== null;
}

export function forgetOffer(): void {
  sessionStorage.removeItem(OFFERED);
}
