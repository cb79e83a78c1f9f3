// Defines a method: its limits are declared once, and its restore gets what its backup returned.
import { ASPECTS, type Aspect } from '../../../model/aspect.ts';
import type {
  ArtifactMetadata,
  ArtifactReader,
  ArtifactWriter,
  Limit,
  Method,
} from '../../../model/method.ts';

export interface MethodDefinition<Source, Target, Result, Metadata extends ArtifactMetadata> extends Pick<
  Method<Source, Target, Result>,
  'comparesMeanwhile'
> {
  /** The name of the exported function in words, e.g. `postgres dump`; options follow after a comma. */
  readonly name: string;
  readonly limits: readonly Limit[];
  /** @returns what `restore` needs to know, as JSON has it @throws DrillError with blame `finding` when the tool failed */
  readonly backup: (source: Source, artifact: ArtifactWriter) => Promise<Metadata>;
  /** @throws DrillError with blame `finding` when the artifact can't be restored */
  readonly restore: (artifact: ArtifactReader<Metadata>, target: Target) => Promise<Result>;
}

export const defineMethod = <Source, Target, Result, Metadata extends ArtifactMetadata>({
  name,
  limits,
  backup,
  restore,
  ...others
}: MethodDefinition<Source, Target, Result, Metadata>): Method<Source, Target, Result> => ({
  name,
  limits: limits.map(({ sentence }) => sentence),
  loses: lostAspects(limits),
  ...others,
  backup,
  // Only this process restores what it has backed up, and the vault has compared it.
  restore: (artifact, target) => restore(artifact as ArtifactReader<Metadata>, target),
});

/** Returns the aspects that the limits declare as lost, each once. */
export const lostAspects = (limits: readonly Limit[]): Aspect[] =>
  ASPECTS.filter((aspect) => limits.some(({ loses = [] }) => loses.includes(aspect)));
