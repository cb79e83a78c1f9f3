// What the tests have to know of an application. Its folder also has `compose.yml`, and the script `production.ts` that fills it.
import type { StandInImage } from '../../support/image-archive.ts';
import type { Night } from './nights.ts';

export interface Application {
  /** Also that of its folder, its project and its drill. */
  readonly name: string;
  readonly images: readonly StandInImage[];
  /** What its owner tells `init` about the store. */
  readonly store: readonly string[];
  /** What its owner writes where `init` has left a placeholder. */
  readonly fillIn?: Readonly<Record<string, string>>;
  /** Writes what the project has beside its compose file. @param nights the folder that `makeNights` returns */
  prepare?(project: string, nights: string): Promise<void>;
  /** The nightly job: adds a backup to the folder `store`, which the project knows as `../backup`. */
  backUp(night: Night, store: string): Promise<void>;
}
