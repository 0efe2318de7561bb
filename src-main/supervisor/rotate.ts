export { rotateIfLarger } from '../base/fs/log-rotation.ts';
