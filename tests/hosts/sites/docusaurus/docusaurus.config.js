export default {
  title: "Locks",
  url: process.env.HOST_ADDRESS,
  baseUrl: "/",
  presets: [["classic", { docs: false, blog: false }]],
};
