// Tells apart why a pull failed: the registry refused, as it would in a real recovery, wants a login first, has the image only for other
// processors, or did not answer.
import { causesOf, DrillError, wordsOf } from '../../support/errors.ts';

export type PullFailure = 'limited' | 'other-processor' | 'refused' | 'unreachable' | 'other';

/** In this order: a limit is also a refusal. Knows the messages of skopeo, and of Docker's engine with either image store. */
const MESSAGES: readonly (readonly [PullFailure, RegExp])[] = [
  ['limited', /toomanyrequests|too many requests|rate limit/i],
  [
    'other-processor',
    /no image found in manifest list|no image found in image index|no matching manifest|no match for platform/i,
  ],
  [
    'refused',
    /unauthorized|denied|authentication required|no basic auth credentials|manifest unknown|name unknown|manifest for .* not found|failed to resolve reference "[^"]+": \S+: not found/i,
  ],
  // Clients first request `/v2/`; whatever does not answer that is no registry.
  [
    'unreachable',
    /pinging (container|docker) registry|Get "?https?:\/\/[^\s"]*\/v2\/"?:|dial tcp|no such host|connection refused|i\/o timeout|timeout exceeded|network is unreachable|no route to host/i,
  ],
];

export function pullFailure(error: unknown): PullFailure {
  if (causesOf(error).some((cause) => cause instanceof DrillError && cause.code === 'offline'))
    return 'unreachable';
  const reason = wordsOf(error);
  return MESSAGES.find(([, message]) => message.test(reason))?.[0] ?? 'other';
}
