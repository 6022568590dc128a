// The login form, shown when the broker requires authentication.
// @ts-nocheck
import {Component, button, div, form, h1, p, small} from './dom.js';
import {takesPasswords} from './api.js';
import {field} from './action.js';
import {sentence} from './format.js';
import {logIn} from './session.js';

/** `why` is the broker's refusal. `done` is called once the user has entered credentials for the next calls. */
export class Login extends Component {
  state = {user: '', password: '', token: ''};

  submit = event => {
    event.preventDefault();
    logIn(this.state);
    this.props.done();
  };

  field = (name, title, more) => field(title, this.state[name], value => this.setState({[name]: value}), more);

  render({why}) {
    const passwords = takesPasswords();
    return form({class: 'login', onSubmit: this.submit},
      h1('Log in'), p({class: 'faint'}, location.host),
      // Without credentials, the broker's advice is for programs.
      why?.message && why.reason !== 'NOT_LOGGED_IN' && p({class: 'notice bad', role: 'status'}, sentence(why.message)),
      passwords && this.field('user', 'User', {autocomplete: 'username', autofocus: true}),
      passwords && this.field('password', 'Password', {type: 'password', autocomplete: 'current-password'}),
      this.field('token', passwords ? 'Or a token' : 'Token',
        {type: 'password', autocomplete: 'off', autofocus: !passwords}),
      !passwords && p('A login by password needs HTTPS (http.tls), or a browser on the broker’s machine at localhost.'),
      div({class: 'actions'}, button({class: 'main'}, 'Log in')),
      small({class: 'faint'}, 'The login holds in all tabs, until you log out or close the last one.'));
  }
}
