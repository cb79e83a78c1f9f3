// Messages about images that the lab could not get.
import { type Blame, DrillError } from '../../support/errors.ts';
import type { ImageRecipe, LabFacts, MissingImage, NamedImage } from '../lab.ts';

const describe = ({ name, reason }: MissingImage): string => `no image "${name}": ${reason}`;

export const HOW_TO_GET =
  'If the registry needs a login, run `docker login`. Or, on a machine that has the image, write the image to a file with `docker save`, and list that file under `images` in the drill file.';

/** Precedence for several images: wrong names, then what would stop a real recovery, too. */
const BLAMES: readonly Blame[] = ['usage', 'finding'];

/** @throws DrillError `no-image` listing all images of the plan that the lab lacks */
export function requireImages(
  { missingImages = [] }: Pick<LabFacts, 'missingImages'>,
  images: readonly (ImageRecipe | NamedImage)[],
): void {
  const named = new Map(images.flatMap((image) => ('name' in image ? [[image.name, image] as const] : [])));
  const missing = missingImages
    .filter(({ name }) => named.has(name))
    .map((one) => (named.get(one.name)?.isForDump ? withoutFinding(one) : one));
  if (missing.length === 0) return;
  const decides = BLAMES.find((blame) => missing.some((one) => one.blame === blame)) ?? 'lab';
  const toFixFirst = decides === 'usage' ? missing.filter(({ blame }) => blame === decides) : missing;
  throw new DrillError(missing.map(describe).join('; '), {
    code: 'no-image',
    blame: decides,
    hint: toFixFirst.find(({ hint }) => hint !== undefined)?.hint ?? HOW_TO_GET,
  });
}

/** An official image has a tag for the newest release of each major version. */
function withoutFinding({ name, reason, blame, hint = HOW_TO_GET }: MissingImage): MissingImage {
  const [, ofMajor] = (blame === 'finding' && /^([^/]+:\d+)(?:\.\d+|(?:beta|rc)\d)$/.exec(name)) || [];
  return {
    name,
    reason,
    blame: blame === 'finding' ? 'lab' : blame,
    hint: `Pass another image of the server with --image${ofMajor ? `, such as ${ofMajor}` : ''}, or set \`image\` in the restore target. To use this one: ${hint}`,
  };
}

export const describeGone = (image: string, reason: string): string =>
  `only this engine has the image ${image}, and a new machine could not pull it. The registry says: ${reason}`;

/** One line for each image that is missing or that no registry has, for the user who started the run. */
export const missingImageNotices = ({
  missingImages = [],
  images = [],
}: Partial<Pick<LabFacts, 'missingImages' | 'images'>>): string[] => [
  ...missingImages.map((missing) => `lab: ${describe(missing)}`),
  ...images.flatMap(({ reference, gone }) =>
    gone === undefined ? [] : `lab: ${describeGone(reference, gone)}`,
  ),
];
