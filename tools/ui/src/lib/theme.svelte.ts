import { MediaQuery } from 'svelte/reactivity';

type Theme = 'light' | 'dark';

const KEY = 'fireweed-theme';
const systemIsDark = new MediaQuery('(prefers-color-scheme: dark)');
let chosen = $state(localStorage.getItem(KEY));

function ofSystem(): Theme {
  return systemIsDark.current ? 'dark' : 'light';
}

export const theme = {
  get name(): Theme {
    return chosen === 'light' || chosen === 'dark' ? chosen : ofSystem();
  },
  get other(): Theme {
    return this.name === 'dark' ? 'light' : 'dark';
  },
  /** Switching back to the system's theme follows the system again. */
  toggle(): void {
    chosen = this.other === ofSystem() ? null : this.other;
    if (chosen) localStorage.setItem(KEY, chosen);
    else localStorage.removeItem(KEY);
  },
};
