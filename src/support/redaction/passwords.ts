// Passwords in addresses, and names of variables that have one.

/** Removes what opens an address in the text: a password, a token in place of an account, and a query. */
export const redactPasswords = (text: string): string =>
  text
    .replaceAll(/(https?:\/\/)[^/\s:@]*(?::x-oauth-basic)?@/g, '$1')
    .replaceAll(/(:\/\/[^/\s:@]*):[^/\s]*@/g, '$1@')
    .replaceAll(/(https?:\/\/[^\s?]*)\?[^\s'"]*/g, '$1');

/** Whether the value of a variable or field of that name is a secret, and not the path of one. */
export const isSecret = (name: PropertyKey): boolean =>
  /PASS|SECRET|TOKEN|KEY/i.test(String(name)) && !/_FILE$/i.test(String(name));

/** Hides the value in `PGPASSWORD=…` and `--password=…`, as a shell prints them with `set -x`. */
export const redactAssignments = (text: string): string =>
  text.replaceAll(
    /\b((?:\w{0,60}(?:PASS|SECRET|TOKEN|KEY)\w{0,60}(?<!_FILE)|\w{1,60}_PWD?)=)(?:'[^'\n]*'|"[^"\n]*"|\S+)/gi,
    '$1…',
  );

/** Returns the values of variables that are secrets, and the passwords in addresses. */
export const secretsIn = (variables: Readonly<Record<string, string>>): string[] =>
  Object.entries(variables).flatMap(([name, value]) =>
    isSecret(name) || /(?:^|_)PWD?$/.test(name)
      ? value
      : (/:\/\/[^/\s:@]*:([^/\s]+)@/.exec(value)?.[1] ?? []),
  );
