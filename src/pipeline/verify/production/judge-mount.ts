// Turns the differences of a mount into findings. Private names are shown only on a terminal and with `--in-full`.
import { leastToCover } from '../../../formats/wide-acceptances.ts';
import type { Finding as Worded } from '../../../model/finding.ts';
import { shownDirectory } from '../../../support/redaction/directory-name.ts';
import { noteNames, shownFile } from '../../../support/redaction/file-name.ts';
import { shownPath } from '../../../support/redaction/path.ts';
import { sha256 } from '../../../support/sha256.ts';
import { type Finding, type Judged, notCheckedFor, type Past } from '../application/findings.ts';
import type { Assumed } from './assumed.ts';
import type { ComparedMount } from './compare-mount.ts';
import { type Difference, Differences, merge } from './differences.ts';
import { isSecretFile } from './manifest/secret-files.ts';
import { describeComparedFiles, found, foundOnNode, onNode, UNSTORED_SYMLINKS } from './wording/files.ts';

/** More missing directories than these are one finding. */
const MOST_DIRECTORIES = 20;
/** So many of the files that are assumed to have changed are looked for in the next manifest. */
const MOST_WITNESSES = 200;
/** Files at the top of a mount may be uploads with private names, but not one such as `wp-config.php`, `app.ini` or a hidden one. */
const CONFIGURATION = /^\.|(?:config|settings)\.(?:php|py|rb|js|json|xml|ya?ml)$|\.(?:cfg|conf|ini|toml)$/i;

/** @param copies the same mount on each node, or in each replica */
export function judgeMounts(copies: readonly ComparedMount[], past: Pick<Past, 'usual' | 'settle'>): Judged {
  const judged = copies.map((one) => {
    const own = judgeMount(one, past);
    return copies.length > 1 ? withNode(own, one.manifest.node) : own;
  });
  return {
    findings: judged.flatMap(({ findings }) => findings),
    usual: Object.fromEntries(judged.flatMap(({ usual }) => Object.entries(usual))),
    compared: judged.reduce((sum, { compared }) => sum + compared, 0),
    detail: judged.map(({ detail }) => detail).join('; '),
    whyNotChecked: judged.flatMap(({ whyNotChecked = [] }) => whyNotChecked),
    excluded: judged.flatMap(({ excluded = [] }) => excluded),
  };
}

const withNode = ({ findings, detail, whyNotChecked = [], ...rest }: Judged, node: string): Judged => ({
  ...rest,
  findings: findings.map((one) => foundOnNode(one, node)),
  detail: onNode(detail, node),
  whyNotChecked: whyNotChecked.map((one) => foundOnNode(one, node)),
});

function judgeMount(mount: ComparedMount, { usual, settle }: Pick<Past, 'usual' | 'settle'>): Judged {
  const { name, compared, hashed, assumed, access, unstoredSymlinks } = mount;
  const [{ startedAt }, { unknown }] = [mount.manifest, mount.mount];
  const differsSince = (witness: string): string => usual[witness] ?? startedAt;
  const isRefuted = ({ witnesses }: Assumed): boolean =>
    witnesses.some((one) => differsSince(one) < startedAt);
  const lost = new Differences();
  for (const one of [...mount.differences, ...assumed.filter(isRefuted)]) lost.add(one);
  const judge = (one: Difference): Finding => settle(toFinding(one, mount));
  const isOpen = (one: Difference): boolean =>
    settle({ ...describe(one, name, mount), ...identify(one, name) }).is === 'fault';
  const remarks = listRemarks(
    mount,
    assumed.filter((one) => !isRefuted(one)),
  );
  const witnesses = pickWitnesses(assumed, (one) => differsSince(one) < startedAt);
  return {
    findings: [
      ...summarise(lost.list(), isOpen).map(judge),
      ...remarks.map((one): Finding => ({ ...one, thing: name, is: 'remark', number: 0 })),
    ],
    usual: Object.fromEntries(witnesses.map((one) => [one, differsSince(one)])),
    compared,
    ...(compared === 0
      ? notCheckedFor([whyNoFile(unknown)])
      : { detail: describeComparedFiles(compared, hashed, access.unlisted) }),
    excluded: [
      ...(unknown === undefined ? [] : [{ what: unknown, count: 1 }]),
      ...(unstoredSymlinks === 0 ? [] : [{ what: UNSTORED_SYMLINKS, count: unstoredSymlinks }]),
    ],
  };
}

function listRemarks(mount: ComparedMount, assumed: readonly Assumed[]): Worded[] {
  const { name: subject, changed, access, unstoredSymlinks } = mount;
  const edited = sumFiles(assumed.filter(({ cause }) => cause === 'smaller'));
  const counts = [
    ['files-assumed-deleted', sumFiles(assumed) - edited],
    ['files-assumed-edited', edited],
    ['files-changed-after-manifest', changed],
    ['owners-differ-from-production', access.harmless],
    ['symlinks-not-compared', unstoredSymlinks],
  ] as const;
  return counts.flatMap(([code, files]) => (files > 0 ? found(code, { subject, files }) : []));
}

/** First those of an earlier manifest, then one of each group, the largest first, then a second one of each. */
function pickWitnesses(assumed: readonly Assumed[], isKnown: (witness: string) => boolean): string[] {
  return assumed
    .toSorted((a, b) => b.files - a.files)
    .flatMap(({ witnesses }) =>
      witnesses.map((witness, at) => ({ witness, rank: isKnown(witness) ? -1 : at })),
    )
    .sort((a, b) => a.rank - b.rank)
    .slice(0, MOST_WITNESSES)
    .map(({ witness }) => witness);
}

const whyNoFile = (reason: string | undefined): Worded =>
  reason === undefined ? found('production-mount-empty') : found('production-mount-not-listed', { reason });

const sumFiles = (all: readonly Difference[]): number => all.reduce((sum, { files }) => sum + files, 0);

function summarise(all: readonly Difference[], isOpen: (one: Difference) => boolean): readonly Difference[] {
  const directories = new Set(all.filter((one) => one.cause === 'directory' && isOpen(one)));
  if (directories.size <= MOST_DIRECTORIES) return all;
  const together = [...directories].reduce(merge);
  return [{ ...together, cause: 'some', id: 'directories' }, ...all.filter((one) => !directories.has(one))];
}

const EXCLUSIONS: readonly Difference['cause'][] = ['directory', 'key', 'kind', 'symlink', 'type', 'access'];

/** An acceptance covers as many files. */
function identify({ cause, id, pattern, files }: Difference, mount: string): Omit<Finding, keyof Worded> {
  const hasPublicName = (cause === 'directory' || cause === 'key') && !pattern.includes('/');
  return {
    thing: hasPublicName ? inMount(mount, pattern) : `${mount}@${sha256(id).slice(0, 8)}`,
    is: cause === 'maybe-zeros' || cause === 'most' ? 'doubt' : 'fault',
    number: Math.max(1, files),
    coveredByWide: leastToCover(files, { isExclusion: EXCLUSIONS.includes(cause) }),
  };
}

const inMount = (mount: string, path: string): string => (path === '' ? mount : `${mount}/${path}`);

function toFinding(difference: Difference, mount: ComparedMount): Finding {
  const path = difference.pattern.replace(/(?:(?:^|\/)\*)+$/, '');
  const finding = describe(difference, inMount(mount.name, redactPath(difference, path)), mount);
  noteNames(describe(difference, inMount(mount.name, path), mount).text, finding.text);
  return { ...finding, ...identify(difference, mount.name) };
}

/** @param path the pattern without the `*` at its end */
function redactPath({ cause, pattern }: Difference, path: string): string {
  if (path.includes('/')) return shownFile(path);
  // Only the comparison of owners reports a directory by itself, and it may be a hidden one of a mail store.
  const mayBeDirectory =
    cause === 'directory' || cause === 'most' || (cause === 'access' && path.startsWith('.'));
  if (path !== pattern || path === '' || mayBeDirectory) return shownDirectory(path);
  const isSecret = cause === 'key' || ((cause === 'zeros' || cause === 'maybe-zeros') && isSecretFile(path));
  if (isSecret || CONFIGURATION.test(path)) return path;
  return cause === 'kind' ? shownPath(path) : '…';
}

const CODES = {
  kind: 'production-files-missing',
  some: 'production-files-missing',
  most: 'production-directory-mostly-missing',
  outdated: 'files-older-than-production',
  size: 'file-size-differs-from-production',
  hash: 'file-hash-differs-from-production',
  emptied: 'production-files-emptied',
  smaller: 'files-smaller-than-production',
  symlink: 'production-symlinks-missing',
  type: 'production-symlinks-replaced',
  zeros: 'production-files-zeroed',
  'maybe-zeros': 'secret-files-may-be-zeroed',
} as const;

function describe(
  { cause, pattern, files, bytes }: Difference,
  path: string,
  { name: subject, isDeclared, entries, mount, access }: ComparedMount,
): Worded {
  if (cause === 'key') return found('production-secret-file-missing', { subject, path });
  if (cause === 'access') return found('production-access-lost', { subject, path, files, ...access.example });
  if (cause !== 'directory')
    return found(CODES[cause], { subject, path, files, ...(files !== 1 && { bytes }) });
  const isWhole = pattern === '' && entries.length === 0;
  const whole = { subject, files, bytes, isBindMount: mount.kind === 'bind' };
  if (isWhole && !isDeclared) return found('production-mount-not-defined', whole);
  return isWhole && files > 0
    ? found('production-mount-not-restored', whole)
    : found('production-directory-missing', { subject, path, files, bytes });
}
