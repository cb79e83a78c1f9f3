// Fills in `${…}` exactly as `docker stack deploy` does, which differs from Docker Compose.

const NAME = '[_a-z][_a-z0-9]*';
const FORM = `${NAME}(?::?[-?][^}]*)?`;
const VARIABLE = new RegExp(`\\$(?:(\\$)|(${FORM})|\\{(${FORM})\\}|)`, 'gi');
const SINGLE_DOLLAR =
  'unescaped $: use $$ for a literal $, or one of the forms ${A}, ${A:-default}, ${A:?message}';

export function interpolate(text: string, env: Readonly<Record<string, string>>) {
  /** Those without a default, in the order of their use. */
  const variables: string[] = [];
  /** Why Docker refuses the text. */
  let refusal: string | undefined;
  /** What Docker silently does to the text. */
  let surprise: string | undefined;
  const filled = text.replaceAll(VARIABLE, (_match, escaped?: string, named?: string, braced?: string) => {
    if (escaped) return escaped;
    const form = named ?? braced;
    if (form === undefined) {
      refusal = SINGLE_DOLLAR;
      return '';
    }
    // A later variable hides the mistake: docker/cli keeps only the last result, and the `$` is gone.
    if (refusal) surprise = 'Docker removes the single $ in front of another variable: write $$';
    refusal = undefined;
    // docker/cli looks for `:-` first, then for `-`, `:?` and `?`, wherever they stand.
    const separator = [':-', '-', ':?', '?'].find((one) => form.includes(one)) ?? '';
    const end = separator ? form.indexOf(separator) : form.length;
    const name = form.slice(0, end);
    const rest = form.slice(end + separator.length);
    const known = Object.hasOwn(env, name) ? env[name] : undefined;
    const found = separator.startsWith(':') && known === '' ? undefined : known;
    const hasDefault = separator.endsWith('-');
    const value = found ?? (hasDefault ? rest : '');
    if (!hasDefault) variables.push(name);
    if (separator.endsWith('?') && found === undefined) refusal = `\${${name}} needs a value: ${rest}`;
    if (hasDefault && /^\w+:?\?/.test(form))
      surprise = `Docker reads the hyphen in \${${form}} as a default: the value is always ${JSON.stringify(value)}`;
    return value;
  });
  return { text: filled, variables, refusal, surprise, suitsCompose: refusal === SINGLE_DOLLAR };
}
