/** The server's clock as of its last answer: that of the browser may be wrong. */
export const clock = $state({ now: Date.now() });
