/**
 * What `Draft.merged` of two releases did with each seed of `generateCase`. To change the generator, run both tags again.
 *
 * | letter | 0.8.0 merged it correctly | 0.9.0 stopped |
 * | --- | --- | --- |
 * | b | yes | no |
 * | r | yes | yes |
 * | s | no | yes |
 * | n | no | no |
 */
export const RELEASED_MERGES: Record<string, string> = {
  'compact JSON':
    'ssnssbsbbsbssbbrssrsbssssnsrbnsbssbsrbssbbssbsbbsbbsnsssbsbnrnsssbssssnssnsssbrsnssbrbbsnsssssbbsnssbnssnrbssrssrbssbssbsbnrbbssbsssrbssrssb',
  'indented JSON':
    'ssnssbsbbsbssbbrssrsbssssnsrbnsbssbsrbssbbssbsbbsbbsnsssbsbnrnsssbssssnssnsssbrsnssbrbbsnsssssbbsnssbnssnrbssrssrbssbssbsbnrbbssbsssrbssrssb',
  'a YAML list':
    'sssssbsbbsbssbsrbsrsbssssbsrbbsbssbsrbssbsssbsbbsbbsbsssbsbbrbsrsbssbssssrsssbrsbrsbrbbssssssrbbsbsrbssrsrbssbbsrbssbrsbrbsrbbssbsssrbbsbsss',
  'YAML sections':
    'sssssbsbbsbssbbrbsrsbssssbsrbbsbssbsrbssbbssbsbbsbbsbsssbsbbrbsrsbssbssssrsssbrsbrsbrbbssssssrbbsbsrbssrbrbssbbsrbssbrsbrbsrbbssbsssrbbsbsss',
  'YAML documents':
    'sssssbsbbsbssbsrbsrsbssssbsrbbsbssbsrbssbsssbsbbsbbsbsssbsbbrbsrsbssbssssrsssbrsbrsbrbbssssssrbbsbsrbssrsrbssbbsrbssbrsbrbsrbbssbsssrbbsbsss',
  'INI sections':
    'sssssbsbbsbssbbrbsrsbssssbsrbbsbssbsrbssbbssbsbbsbbsbsssbsbbrbsrsbssbssssrsssbrsbrsbrbbssssssrbbsbsrbssrbrbssbbsrbssbrsbrbsrbbssbsssrbbsbsss',
  'TOML tables':
    'sssssbsbbsbssbsrbsrsbssssbsrbbsbssbsrbssbsssbsbbsbbsbsssbsbbrbsrsbssbssssrsssbrsbrsbrbbssssssrbbsbsrbssrsrbssbbsrbssbrsbrbsrbbssbsssrbbsbsss',
  'blocks in braces':
    'sssssbsbbsbssbsrbsrsbssssbsrbbsbssbsrbssbsssbsbbsbbsbsssbsbbrbsrsbssbssssrsssbrsbrsbrbbssssssrbbsbsrbssrsrbssbbsrbssbrsbrbsrbbssbsssrbbsbsss',
  XML: 'sssssbsbbsbssbsrbsrsbssssbsrbbsbssbsrbssbsssbsbbsbbsbsssbsbbrbsrsbssbssssrsssbrsbrsbrbbssssssrbbsbsrbssrsrbssbbsrbssbrsbrbsrbbssbsssrbbsbsss',
  'numbered properties':
    'sssssbsbbssssbsrssrsbssssbnrbssbssssrbssbsssssrbsbbsbsssbsbbrssrsbssbssssssssbrsssssrbbrssssssbbsbsrbssssrsssbbsrsssbssbrbsrbbssbsssrbbsbsss',
  'variables that end with a number':
    'sssssbsbbssssbsrssrsbssssbnrbssbssssrbssbsssssrbsbbsbsssbsbbrssrsbssbssssssssbrsssssrbbrssssssbbsbsrbssssrsssbbsrsssbssbrbsrbbssbsssrbbsbsss',
  'records without headings':
    'sssssrsrrsrssrsrrsrsbssssrsrbrsbssrsrbssrsssrsrrsrbsrsssrsbrrrsrsrssrssssrsssbrsrrsrrrrssssssrrbsrsrbssrsrrssrbsrrssbrsbrrsrbrssrsssrbrsrsss',
};
