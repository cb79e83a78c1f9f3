// What the arguments of `run` name: drills, dumps that have no drill file, or an upgrade rehearsal.
import type { Drill } from '../../drill/plan.ts';
import type { OtherImages } from '../../project/drill-file/overrides.ts';
import { isDumpPath, listDrillNames } from '../../runner/select/drill-files.ts';
import { usage } from '../../support/errors.ts';

interface Options {
  readonly reports: string;
  readonly image?: readonly string[];
  readonly key?: string;
  readonly passphraseFile?: string;
  readonly at?: string | undefined;
  readonly lastGood?: boolean;
}

/** @throws DrillError `usage` for an option that does not fit them */
export async function readSubjects(words: readonly string[], { image = [], ...options }: Options) {
  const paths = words.filter(isDumpPath);
  const names = words.filter((word) => !paths.includes(word));
  if (paths.length === 0) {
    if ((options.key ?? options.passphraseFile) !== undefined)
      throw usage(
        '--key and --passphrase-file are only for a dump on the command line',
        'In a drill file, set `key` or `passphrase-file` under `from`.',
      );
    return { names, files: [], images: image.length === 0 ? undefined : parseImages(image) };
  }
  if (options.at !== undefined || options.lastGood)
    throw usage(
      '--at and --last-good choose among the backups of a drill, but a dump on the command line is a single backup',
      'Pass the older dump instead, or write a drill for all of them with `swarm-drill init --from <directory>`.',
    );
  if (image.length > 1 || (image.length > 0 && names.length > 0))
    throw usage(
      'with a dump, --image names one image, and applies to no drill',
      'Pass only the dump, and one --image, such as `--image postgres:18`.',
    );
  const { writeDumpDrills } = await import('../../runner/select/given-dumps.ts');
  const dumpImage = image[0]?.replace(/^db=/, '');
  const files = await writeDumpDrills(paths, listDrillNames(), { ...options, image: dumpImage });
  return {
    names,
    files,
    images: undefined,
    dumpImage,
    dumps: Object.fromEntries(files.map((one) => [one.name, one.words])),
  };
}

const parseImages = (pairs: readonly string[]): OtherImages =>
  Object.fromEntries(
    pairs.map((pair) => {
      const [, service, image] = /^([^=]+)=(.+)$/.exec(pair) ?? [];
      if (service !== undefined && image !== undefined) return [service, image];
      throw usage(
        `--image: expected a service and its new image, got "${pair}"`,
        'Write e.g. `--image db=postgres:18`.',
      );
    }),
  );

/** @param others options that a rehearsal would ignore, by their flags @throws DrillError `usage` */
export function requireRehearsable(
  drills: readonly Drill[],
  others: Readonly<Record<string, unknown>>,
): void {
  const [flag] = Object.entries(others).find(([, value]) => value !== undefined) ?? [];
  if (flag !== undefined)
    throw usage(
      `${flag} cannot be used with --image: an upgrade rehearsal has no history, evidence or notifications`,
      `Omit ${flag}.`,
    );
  const [drill, other] = drills;
  if (!drill || (other && other.file !== drill.file))
    throw usage(
      `--image needs exactly one drill, but ${drills.length} are selected`,
      'Name the drill, e.g. `swarm-drill run shop --image db=postgres:18`.',
    );
  if (drill.plan.kind !== 'stored-backup' || drill.plan.runbook)
    throw usage(
      `--image cannot be used with the drill ${drill.name}, because ${drill.plan.runbook ? 'its runbook chooses the images' : 'it does not restore an existing backup'}`,
      'Pass a drill file without `backup` and `runbook`. To write one, run `swarm-drill init <compose file> --from <backup>`.',
    );
}
