// Turns the differences of a mount into findings. Names below its top directories are shown only on a terminal and with `--in-full`.
import { count } from '../../../support/count.ts';
import { noteInFull } from '../../../support/redaction/in-full.ts';
import { noteGaps } from '../../../support/redaction/left-out.ts';
import { sha256 } from '../../../support/sha256.ts';
import { formatSize } from '../../../support/size.ts';
import type { Finding, Judged, Past } from '../application/findings.ts';
import type { ComparedMount } from './compare-mount.ts';
import { type Difference, Differences, merge } from './differences.ts';

/** More missing directories than these are one finding. */
const MOST_DIRECTORIES = 20;
/** So many presumably deleted files are looked for in the next manifest. */
const MOST_WITNESSES = 200;
/** Files at the top of a mount may be uploads with private names, but not one such as `wp-config.php` or `app.ini`. */
const CONFIGURATION = /(?:config|settings)\.(?:php|py|rb|js|json|xml|ya?ml)$|\.(?:cfg|conf|ini|toml)$/i;

/** @param copies the same mount on each node, or in each replica */
export function judgeMounts(copies: readonly ComparedMount[], past: Pick<Past, 'usual' | 'settle'>): Judged {
  const judged = copies.map((one) => judgeMount(one, past));
  const onNode = (text: string, index: number): string =>
    copies.length > 1 ? `${text} (node ${copies[index]?.manifest.node})` : text;
  return {
    findings: judged.flatMap(({ findings }, index) =>
      findings.map((one) => ({ ...one, text: onNode(one.text, index) })),
    ),
    usual: Object.fromEntries(judged.flatMap(({ usual }) => Object.entries(usual))),
    compared: judged.reduce((sum, { compared }) => sum + compared, 0),
    detail: judged.map(({ detail }, index) => onNode(detail, index)).join('; '),
    excluded: judged.flatMap(({ excluded = [] }) => excluded),
  };
}

function judgeMount(mount: ComparedMount, { usual, settle }: Pick<Past, 'usual' | 'settle'>): Judged {
  const {
    name,
    compared,
    hashed,
    deleted,
    manifest: { startedAt },
    mount: { unknown },
  } = mount;
  const missingSince = (witness = ''): string => usual[witness] ?? startedAt;
  const stillThere = deleted.filter(({ witness }) => missingSince(witness) < startedAt);
  const lost = new Differences();
  for (const one of [...mount.differences, ...stillThere]) lost.add(one);
  const judge = (one: Difference): Finding => settle(toFinding(one, mount));
  const isOpen = (one: Difference): boolean => settle({ ...identify(one, name), text: '' }).is === 'fault';
  const between = sumFiles(deleted) - sumFiles(stillThere);
  const remarks = [
    ...(between > 0
      ? [
          `${name}: ${count(between, 'file was', 'files were')} created or deleted between the manifest and the backup; that is not counted as a loss`,
        ]
      : []),
    ...(unknown === undefined ? [] : [`${name} is not fully compared with production: ${unknown}`]),
  ];
  const witnesses = [...stillThere, ...deleted.toSorted((a, b) => b.files - a.files)].slice(
    0,
    MOST_WITNESSES,
  );
  return {
    findings: [
      ...summarise(lost.list(), isOpen).map(judge),
      ...remarks.map((text): Finding => ({ thing: name, text, is: 'remark', number: 0 })),
    ],
    usual: Object.fromEntries(
      witnesses.flatMap(({ witness }) => (witness ? [[witness, missingSince(witness)] as const] : [])),
    ),
    compared,
    detail:
      compared === 0
        ? (unknown ?? 'production had no file in it')
        : `compared ${count(compared, 'file')} with production, ${hashed} of them by hash`,
    excluded: unknown === undefined ? [] : [{ what: unknown, count: 1 }],
  };
}

const sumFiles = (all: readonly Difference[]): number => all.reduce((sum, { files }) => sum + files, 0);

function summarise(all: readonly Difference[], isOpen: (one: Difference) => boolean): readonly Difference[] {
  const directories = new Set(all.filter((one) => one.cause === 'directory' && isOpen(one)));
  if (directories.size <= MOST_DIRECTORIES) return all;
  const together = [...directories].reduce(merge);
  return [{ ...together, cause: 'some', id: 'directories' }, ...all.filter((one) => !directories.has(one))];
}

/** An accepted exclusion may grow without limit. Any other accepted difference may double. */
function identify({ cause, id, pattern, files }: Difference, mount: string): Omit<Finding, 'text'> {
  const isExclusion = cause === 'directory' || cause === 'key' || cause === 'kind';
  const hasPublicName = (cause === 'directory' || cause === 'key') && !pattern.includes('/');
  return {
    thing: hasPublicName ? inMount(mount, pattern) : `${mount}@${sha256(id).slice(0, 8)}`,
    is: 'fault',
    number: Math.max(1, files),
    coveredBy: isExclusion ? 1 : files / 2,
  };
}

const inMount = (mount: string, path: string): string => (path === '' ? mount : `${mount}/${path}`);

function toFinding(difference: Difference, mount: ComparedMount): Finding {
  const { cause, pattern } = difference;
  const path = pattern.replace(/(?:(?:^|\/)\*)+$/, '');
  const isOneOfMany = path === pattern && cause !== 'directory' && cause !== 'key' && cause !== 'kind';
  const isPrivate = isOneOfMany && /^[^/]+$/.test(path) && !CONFIGURATION.test(path);
  const shown = isPrivate ? '…' : path.replace(/\/.*/s, '/…');
  const text = describe(difference, inMount(mount.name, shown), mount);
  const inFull = describe(difference, inMount(mount.name, path), mount);
  noteGaps(inFull, text);
  noteInFull(inFull);
  const isUndefined =
    cause === 'directory' && pattern === '' && !mount.isDeclared && mount.entries.length === 0;
  return { ...identify(difference, mount.name), text, ...(isUndefined && { advice: DEFINE_IT }) };
}

const DEFINE_IT =
  'Add it to the compose files, and add a target for it under `restore` in the drill file. If this data is not needed, run the suggested `accept` command';

function describe(
  { cause, pattern, files, bytes }: Difference,
  path: string,
  { isDeclared, entries, mount }: ComparedMount,
): string {
  const amount = `${count(files, 'file')} (${formatSize(bytes)})`;
  const subject = files === 1 ? `${path} is` : `${amount} in ${path} are`;
  const kind = mount.kind === 'bind' ? 'bind mount' : 'volume';
  switch (cause) {
    case 'directory':
      if (files === 0) return `the directory ${path} is missing: production had it, without files so far`;
      if (pattern !== '' || entries.length > 0)
        return `the directory ${path} is missing: production had ${amount} in it`;
      return isDeclared
        ? `the ${kind} ${path} is not restored, but production had ${amount} in it`
        : `the ${kind} ${path} is not restored, because the compose files of the drill do not define it. Production had ${amount} in it`;
    case 'key':
      return `the key or secret file ${path} is missing: production had it`;
    case 'kind':
    case 'some':
      return `${subject} missing: production had ${files === 1 ? 'it' : 'them'}`;
    case 'outdated':
      return `${subject} missing or outdated: the backup has an older state than production had`;
    case 'size':
    case 'hash':
      return `${subject} damaged: the ${cause} differs from production's, and the modification time is the same`;
    case 'emptied':
      return `${subject} empty: production had data there`;
    case 'smaller':
      return `${subject} smaller than in production`;
  }
}
