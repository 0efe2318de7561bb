import type { AccessInput, ProfileView } from '../../../src-main/contract/clusters/profiles.ts';

/** The user and password of the connection form. */
export class LoginFields {
  user = $state('');
  password = $state('');
  /** The user whose password is saved, or ''. */
  #savedUser = $state('');

  readonly hasUser = $derived(this.user.trim() !== '');
  /** True if an empty `password` keeps the saved password, which is never used for another user. */
  readonly keepsPassword = $derived(this.#savedUser !== '' && this.user.trim() === this.#savedUser);

  load({ user, hasPassword }: ProfileView): void {
    this.user = user ?? '';
    this.#savedUser = hasPassword ? this.user : '';
  }

  input(): Pick<AccessInput, 'user'> {
    if (!this.hasUser) return {};
    const isKept = this.password === '' && this.keepsPassword;
    return { user: { name: this.user.trim(), ...(isKept ? {} : { password: this.password }) } };
  }
}
