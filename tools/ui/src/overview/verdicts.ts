export const VERDICTS = {
  covered: { text: 'Covered', tone: 'good', icon: 'good' },
  alarm: { text: 'Needs attention', tone: 'bad', icon: 'bad' },
  starting: { text: 'Starting', tone: 'warn', icon: 'wait' },
  unknown: { text: 'Not known', tone: 'plain', icon: 'unknown' },
} as const;
