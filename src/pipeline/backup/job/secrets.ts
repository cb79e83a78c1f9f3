// A backup job drill shows all output except known secrets, so it has to know those in the files that the job gets.
import { readFile, stat } from 'node:fs/promises';
import { basename, extname } from 'node:path';
import { knowSecrets } from '../../../support/redaction/names.ts';
import { isSecret, secretsIn } from '../../../support/redaction/passwords.ts';
import type { StackFacts } from '../../../project/compose/facts.ts';
import type { HostFile } from '../../deploy/host-files.ts';
import { ENV_FILE, registerEnvFiles, registerIgnoredSettings } from './env-values.ts';
import { decodeLoosely } from '../../../support/decode-text.ts';

/** In bytes. */
const LARGEST = 65_536;
const SETTINGS_FILE = /\.(?:ya?ml|co?nf|ini|sh)$|^credentials$/;
/** `restic-password`, `.pgpass` or `backup.key`, but not `password-form.ts`. */
const isSecretFile = (name: string): boolean =>
  isSecret(name) && /^\.?[^.]+(?:\.(?:txt|key|pem|pass\w*|secret))?$/.test(name);
const SETTING = /^[ \t]*(?:export[ \t]+)?([\w-]+)[ \t]*(?:=|: )[ \t]*(["']?)([^\s$=[{"'].*?)\2[ \t]*$/gm;

const inSettings = (text: string): string[] =>
  [...text.matchAll(SETTING)].flatMap(([, name = '', , value = '']) => secretsIn({ [name]: value }));

/** The last field of a line in `.pgpass` is the password. */
const inSecret = (text: string): string[] => [
  text.trim(),
  ...inSettings(text),
  ...text.split('\n').map((line) => line.trim().replace(/^(?:[^:]*:){4}/, '')),
];

/** Whoever needs a missing file reports it. */
const readSmall = (file: string): Promise<string> =>
  stat(file)
    .then(async ({ size }) => (size > LARGEST ? '' : decodeLoosely(await readFile(file))))
    .catch(() => '');

export async function registerSecrets(files: readonly HostFile[], values: readonly Buffer[]): Promise<void> {
  knowSecrets(values.flatMap((value) => inSecret(value.toString())));
  const envFiles: string[] = [];
  const settings: string[] = [];
  for (const { path, from } of files.filter(({ isLink }) => !isLink)) {
    const name = basename(path);
    const [isEnv, isSettings] = [ENV_FILE.test(name), SETTINGS_FILE.test(name)];
    if (isSecretFile(name)) knowSecrets(inSecret(await readSmall(from)));
    else if (isEnv || isSettings) knowSecrets(inSettings(await readSmall(from)));
    if (isEnv || ENV_FILE.test(basename(from))) envFiles.push(from);
    // A script may source `backup.conf` or `/etc/default/backup`.
    else if (isSettings || extname(name) === '') settings.push(from);
  }
  await registerEnvFiles(envFiles);
  await registerIgnoredSettings(settings);
}

/** The passwords in the environment of services are registered when their compose files are read. */
export async function registerStackSecrets(stacks: readonly StackFacts[]): Promise<void> {
  for (const { secrets, configs, envFiles } of stacks) {
    await registerEnvFiles(envFiles);
    await registerIgnoredSettings([...secrets, ...configs].flatMap(({ file }) => file ?? []));
    for (const { file } of secrets) if (file !== undefined) knowSecrets(inSecret(await readSmall(file)));
    for (const { file } of configs) if (file !== undefined) knowSecrets(inSettings(await readSmall(file)));
  }
}
