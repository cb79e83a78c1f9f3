// Describes an unexpected value from a drill's own code, for messages of the form "expected X, got Y".

/** Only numeric strings are shown. Other strings may contain production data. */
const NUMBER_IN_QUOTES = /^[\d\s.,+-]{0,20}$/;

/** Returns e.g. `NaN`, `the text "12"`, `a promise (is an \`await\` missing?)`. */
export function describeValue(value: unknown): string {
  if (isPromise(value)) return 'a promise (is an `await` missing?)';
  if (typeof value === 'string') return NUMBER_IN_QUOTES.test(value) ? `the text "${value}"` : 'a text';
  if (typeof value === 'bigint') return `${value}n`;
  if (typeof value === 'function') return 'a function';
  if (Array.isArray(value)) return 'a list';
  return typeof value === 'object' && value !== null ? 'an object' : String(value);
}

const isPromise = (value: unknown): boolean =>
  typeof value === 'object' && value !== null && 'then' in value && typeof value.then === 'function';
