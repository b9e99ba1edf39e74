import type { Stretch } from '../api';
import type { Period } from './period';

export const MEANINGS: Record<Stretch['kind'], string> = {
  proven: "restores to the cluster's own hash",
  complete: 'every revision is stored',
  missing: 'revisions were not stored',
  expired: 'removed because of its age',
};

export const NAMES: Record<Stretch['kind'], string> = {
  proven: 'confirmed',
  complete: 'complete',
  missing: 'missing',
  expired: 'expired',
};

export function within(stretches: Stretch[], period: Period): Stretch[] {
  return stretches.filter(({ from, to }) => to >= period.from && from <= period.to);
}

export function describe({ kind, firstRevision, lastRevision, cause }: Stretch): string {
  const reason = cause && cause !== kind ? `: ${cause}` : '';
  return `Revisions ${firstRevision} to ${lastRevision} are ${NAMES[kind]}${reason}`;
}
