// What a file of variables or settings has, by names alone: no value leaves this file.
import { parseEnvFile } from '../../../support/env-file/env-file.ts';
import { decodeLoosely } from '../../../support/decode-text.ts';
import { secretsIn } from '../../../support/redaction/passwords.ts';

/** Expands nothing: the file may come from a backup. */
const variablesIn = (content: Buffer): Map<string, string> =>
  new Map(Object.entries(parseEnvFile(textOf(content), '', { dialect: 'literal' })));

/** The file need not be valid text. */
const textOf = (content: Buffer): string => decodeLoosely(content).replaceAll(/\r\n?/g, '\n');

/** Invalid bytes all decode alike, so text with them counts as equal only in files with equal bytes. */
const mayDiffer = (text: string, content: Buffer, copy: Buffer): boolean =>
  text.includes('\ufffd') && !content.equals(copy);

const OPENS_A_BACKUP = /^(?:RESTIC_|BORG_|(?:GPG|AGE)_PASSPHRASE)/;
/** A switch, a small number, or another variable. */
const NO_SECRET = /^(?:|true|false|yes|no|on|off|\d{1,3}|\$\{\w+\})$/i;
/** `SECRET_DB_PASSWORD_VERSION=v1` only says which secret to use. */
const ABOUT_A_SECRET = /_(?:VERSION|NAME|LENGTH|PATH|ENABLED|EXPIRY|TTL)$/i;
const RANDOM = /^(?=.*\d)(?=.*[a-z])(?:base64:)?[a-z\d+][a-z\d+/]{23,}={0,2}$/i;

/** Returns the names of those whose name or value looks like that of a secret. @param ofStores values that open the backup */
export const secretVariablesIn = (content: Buffer, ofStores: readonly string[] = []): string[] =>
  [...variablesIn(content)]
    .filter(
      ([name, value]) => !OPENS_A_BACKUP.test(name) && !NO_SECRET.test(value) && !ofStores.includes(value),
    )
    .filter(
      ([name, value]) =>
        RANDOM.test(value) ||
        (!ABOUT_A_SECRET.test(name) &&
          (secretsIn({ [name]: value }).length > 0 || /SALT|PEPPER/i.test(name))),
    )
    .map(([name]) => name);

/** For a configuration in any format, in which a key or password is often only the path of one. */
export const hasSecretSetting = (content: Buffer): boolean =>
  /PRIVATE KEY-----|^[^#;\n]{0,80}(?:password|secret|token|salt|[_-]key)["']?[ \t]*(?:=>|[=:])[ \t]*["']?[^\s"'/${][^\s"']{7}/im.test(
    textOf(content),
  );

/** Returns the names of the variables that have another value in the copy, or that only one of the files has. */
export function differingVariables(content: Buffer, copy: Buffer): string[] {
  const [here, there] = [variablesIn(content), variablesIn(copy)];
  const names = [...new Set([...here.keys(), ...there.keys()])];
  // The last line of a key in base64 reads like a variable without a value.
  const valueIn = (variables: Map<string, string>, name: string): string =>
    (variables.get(name) ?? '').replace(/^=$/, '');
  return names.filter(
    (name) => valueIn(here, name) !== valueIn(there, name) || mayDiffer(valueIn(here, name), content, copy),
  );
}

/** Line ends and the encoding make no difference. */
export function isSameText(content: Buffer, copy: Buffer): boolean {
  const text = textOf(content).trimEnd();
  return text === textOf(copy).trimEnd() && !mayDiffer(text, content, copy);
}
