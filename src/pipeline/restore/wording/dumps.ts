// The sentences about a dump that loaded without an error, and still leaves a doubt.
import { defineFindings } from '../../../model/finding.ts';

/** @param software what the lab ran in place of the image */
type Substitute = { readonly image: string; readonly software: string };

const describeSubstitute = ({ image, software }: Substitute): string =>
  `a locally built substitute (${software}), because the image ${image} could not be pulled`;

export const found = defineFindings({
  'dump-newer-than-image': (params: Substitute & { dumpVersion: string }) =>
    `the dump is from version ${params.dumpVersion}, so ${params.image} may be unable to load it: the lab used ${describeSubstitute(params)}`,
  'dump-loaded-into-substitute': (params: Substitute) =>
    `loading the dump was tested only with ${describeSubstitute(params)}`,
  'dump-loaded-into-other-version': ({ image, stated }: { image: string; stated?: string | undefined }) => ({
    text: `${stated === undefined ? 'the start of the dump states no version' : `the image ${stated} was never published`}, so the drill used ${image}`,
    advice: "To test production's version, pass its image with --image, or set `image` in the restore target",
  }),
  'dump-roles-created': ({ roles }: { roles: readonly string[] }) => ({
    text: `the dump names roles that it does not create, so the drill created them without login: ${roles.join(', ')}`,
    advice: 'Create these roles before a real restore, or back them up with the dump',
  }),
  'dump-needs-extension': ({ image, extensions }: { image: string; extensions: readonly string[] }) =>
    `the dump needs the extension${extensions.length === 1 ? '' : 's'} ${extensions.join(', ')}, which the image ${image} lacks`,
  'dump-needs-other-server': ({ image, error }: { image: string; error: string }) =>
    `the server of ${image} cannot load the dump: ${error}`,
  'database-logins-not-tested': ({ error }: { error: string }) => error,
  'dump-load-warning': ({ warning }: { warning: string }) => warning,
});
