// Environment variables that stand for an option without a value.

export const isSwitchedOn = (variable: string): boolean =>
  !['', '0', 'false'].includes(process.env[variable] ?? '');
