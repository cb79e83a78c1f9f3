// The step by which evidence knows that a drill tried its expectations on empty volumes.

/** A drill that reuses the result in its proof.json has no such step. Released journals have this name, so it must not change. */
export const EMPTY_VOLUMES_STEP = 'ask the same of empty volumes';
