import 'uplot/dist/uPlot.min.css';
import './style/colours.css';
import './style/tones.css';
import './style/base.css';
import './style/controls.css';
import { mount } from 'svelte';
import App from './App.svelte';

mount(App, { target: document.body });
