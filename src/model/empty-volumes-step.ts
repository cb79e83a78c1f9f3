// The steps that run on empty volumes. Evidence knows by the first that a drill tried its expectations there.

/** A drill that reuses the result in its proof.json has no such step. Stored journals have this name, so it must not change. */
export const EMPTY_VOLUMES_STEP = 'ask the same of empty volumes';

/** Shows whether a service that fails with the restored data also fails without it. */
export const EMPTY_SERVICES_STEP = 'check the same services on empty volumes';
