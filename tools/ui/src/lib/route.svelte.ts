import { queryString } from './call';

export const VIEWS = {
  overview: 'Overview',
  timeline: 'Timeline',
  keys: 'Keys',
  diff: 'Compare',
  usage: 'Usage',
  recovery: 'Recovery',
} as const;

export type View = keyof typeof VIEWS;

/** All that an address can say after its view. */
type Name =
  | 'cluster'
  | 'history'
  | 'from'
  | 'until'
  | 'at'
  | 'to'
  | 'folder'
  | 'search'
  | 'after'
  | 'key'
  | 'form'
  | 'span'
  | 'by'
  | 'prefix'
  | 'kind'
  | 'namespace'
  | 'since';

export type Place = Partial<Record<Name, string | number | null>>;

let hash = $state(location.hash);
addEventListener('hashchange', () => (hash = location.hash));

const parsed = $derived(parse(hash));

function parse(address: string): { view: View; place: Partial<Record<Name, string>> } {
  const [, view = '', query = ''] = /^#\/(\w*)\??(.*)$/.exec(address) ?? [];
  return {
    view: Object.hasOwn(VIEWS, view) ? (view as View) : 'overview',
    place: Object.fromEntries(new URLSearchParams(query)),
  };
}

export const route = {
  get view() {
    return parsed.view;
  },
  get place() {
    return parsed.place;
  },
};

/** The address of a view of the same cluster and history. */
export function linkTo(view: View, place: Place = {}): string {
  const { cluster, history } = route.place;
  return `#/${view}${queryString({ cluster, history, ...place })}`;
}

/** The present address with some changes; null removes a part. */
export function linkHere(changes: Place): string {
  return linkTo(route.view, { ...route.place, ...changes });
}

export function go(link: string): void {
  location.hash = link;
  hash = location.hash;
}

/** Goes there without a new step for Back. */
export function replace(link: string): void {
  history.replaceState(null, '', link);
  hash = location.hash;
}
