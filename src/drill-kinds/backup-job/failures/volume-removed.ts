// The volume or directory of one restore target is removed.
import type { Failure } from './failure.ts';

export const volumeRemoved = (target: string): Failure => ({
  disaster: (app) => app.removeData(target),
  recover: (app) => app.restore(target),
});
