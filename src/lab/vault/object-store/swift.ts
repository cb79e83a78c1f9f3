// OpenStack Swift in one container: the server behind each bucket of the lab.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from '../../engine/connect.ts';
import { ensureImage, objectStoreRecipe } from '../../image/images.ts';
import type { ImageFact } from '../../lab.ts';
import { withProgress } from '../../progress.mjs';
import { reportWait } from '../../../support/trace.ts';
import type { Site } from '../../swarm/site.ts';

/** Builds it at its first use. @throws DrillError `no-image` */
export const swiftImage = ({ lab }: Site): Promise<ImageFact> =>
  withProgress(reportWait, () =>
    ensureImage(connect(lab.host), objectStoreRecipe, lab.kind === 'engine' ? 'registry' : 'debian'),
  );

/** @param proxy script that starts what clients talk to */
export const swiftCommand = (proxy: string): string[] => [
  ...['sh', '-c', readFileSync(join(import.meta.dirname, 'swift.sh'), 'utf8') + proxy],
  'swift',
];
