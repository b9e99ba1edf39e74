const UNITS = ['B', 'kB', 'MB', 'GB', 'TB'];

export function number(value: number): string {
  return value.toLocaleString('en-US');
}

/** Such as "1 key" and "1,200 keys". */
export function count(value: number, thing: string): string {
  return `${number(value)} ${thing}${value === 1 ? '' : 's'}`;
}

export function size(bytes: number): string {
  let unit = 0;
  for (; bytes >= 999.5 && unit < UNITS.length - 1; unit++) bytes /= 1000;
  return `${bytes.toFixed(unit > 0 && bytes < 10 ? 1 : 0)} ${UNITS[unit]}`;
}

/** The server's messages begin in lower case, as on the command line. Names stay as they are. */
export function sentence(text: string): string {
  return text.replace(/^(?!etcd|fireweed|kube|systemd)[a-z](?=[a-z]*[ ,])/, (letter) =>
    letter.toUpperCase(),
  );
}
