// Sorts a drill's attachments into images, which the page shows, and files that it links to.
import type { Report } from '../../schema.ts';

type Attachments = NonNullable<Report['attachments']>;

const IMAGE = /\.(?:png|jpe?g|gif|webp)$/;

export const buildAttachments = (all: Attachments): Record<'images' | 'files', Attachments> => ({
  images: all.filter(({ file }) => IMAGE.test(file)),
  files: all.filter(({ file }) => !IMAGE.test(file)),
});
