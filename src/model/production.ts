// What a report says about production's manifest. It contains no file name or file hash from the manifest.
import { z } from 'zod';
import type { Fact } from './fact.ts';

const ManifestAdvice = z.object({
  command: z.string().describe('the line to run before the backup job'),
  note: z.string().describe('how its output gets into the backup'),
});
export type ManifestAdvice = Fact<typeof ManifestAdvice>;

export const ProductionFact = z.object({
  manifests: z.array(z.object({ node: z.string(), path: z.string(), recordedAt: z.iso.datetime() })),
  nodesWithoutManifest: z.array(z.string()).optional().describe("active nodes of production's swarm"),
  otherImages: z
    .array(z.object({ service: z.string(), production: z.string(), lab: z.string() }))
    .describe('services that ran another image than in production, with both image IDs; only a warning'),
  advice: ManifestAdvice.optional().describe('set if the backup has no manifest'),
});
export type ProductionFact = Fact<typeof ProductionFact>;

export const describeAdvice = ({ command, note }: ManifestAdvice): string =>
  `To compare with production, run \`${command}\` on the production host before each backup. ${note}`;
