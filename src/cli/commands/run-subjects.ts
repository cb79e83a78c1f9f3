// What the arguments of `run` name: drills, or dumps that have no drill file.
import { isDumpPath, listDrillNames } from '../../runner/select/drill-files.ts';
import { usage } from '../../support/errors.ts';

interface Options {
  readonly reports: string;
  readonly image?: readonly string[];
  readonly key?: string;
  readonly passphraseFile?: string;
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
    return { names, files: [] };
  }
  if (image.length > 1 || (image.length > 0 && names.length > 0))
    throw usage(
      'with a dump, --image names one image, and applies to no drill',
      'Pass only the dump, and one --image, such as `--image postgres:18`.',
    );
  const { writeDumpDrills } = await import('../../runner/select/given-dumps.ts');
  const files = await writeDumpDrills(paths, listDrillNames(), {
    ...options,
    image: image[0]?.replace(/^db=/, ''),
  });
  return { names, files, dumps: Object.fromEntries(files.map((one) => [one.name, one.words])) };
}
