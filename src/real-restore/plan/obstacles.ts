// The parts of the plan that are checked again immediately before the first change.
export { judgeUse } from './obstacles-containers.ts';
export { judgePlaces } from './obstacles-targets.ts';
