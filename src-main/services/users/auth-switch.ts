/** Enables and disables authentication. */
import { ROOT } from '#contract/users/rights.ts';
import { featuresMessage } from '#messages/features.ts';
import { AuthDisableRequest, AuthEnableRequest, AuthService } from '#proto/etcd/auth.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { isEnabled, type LoginResult, tryLogin } from './users.ts';
import { applyChange } from './verified-change.ts';

const OFF = featuresMessage('authOff');
const ON = featuresMessage('authOn');

/** Call `prepareRoot` with the same password first. Succeeds only after root has logged in. */
export function enableAccess(etcd: EtcdConnection, password: string): Promise<void> {
  const send = () => etcd.write(AuthService.authEnable, AuthEnableRequest.create());
  return applyChange<LoginResult>(etcd, () => ({
    steps: [{ send, isApplied: (result) => result !== 'off' }],
    read: () => tryLogin(etcd, { name: ROOT, password }),
    isComplete: (result) => result === 'accepted',
    describe: (result) => {
      if (result === 'refused') return featuresMessage('rootCannotLogIn');
      return result === 'off' ? OFF : ON;
    },
  }));
}

export function disableAccess(etcd: EtcdConnection): Promise<void> {
  const send = () => etcd.write(AuthService.authDisable, AuthDisableRequest.create());
  const isOff = (isOn: boolean) => !isOn;
  return applyChange(etcd, () => ({
    steps: [{ send, isApplied: isOff }],
    read: () => isEnabled(etcd),
    isComplete: isOff,
    describe: (isOn) => (isOn ? ON : OFF),
  }));
}
